import { parsers } from 'prettier/plugins/markdown';

interface MarkdownNode {
  type: string;
  value?: string;
  children?: MarkdownNode[];
}

/** What a parser of GitHub's markdown makes of a text: the kinds of its nodes, and the words that a reader sees. */
export async function readMarkdown(markdown: string): Promise<{ kinds: string[]; text: string }> {
  const nodes = flatten((await parsers.markdown.parse(markdown, {} as never)) as MarkdownNode);
  return { kinds: nodes.map(({ type }) => type), text: nodes.map(({ value = '' }) => value).join('') };
}

function flatten(node: MarkdownNode): MarkdownNode[] {
  return [node, ...(node.children ?? []).flatMap(flatten)];
}
