/** An interceptor of a user's worker, which waits before each activity is scheduled. */
export const interceptors = () => ({
  outbound: [
    {
      scheduleActivity: async (input, next) => {
        await Promise.resolve();
        return next(input);
      },
    },
  ],
});
