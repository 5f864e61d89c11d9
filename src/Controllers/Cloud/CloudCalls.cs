namespace Keelson.Controllers.Cloud;

/// <summary>Calls a cloud, which may fail or hang.</summary>
internal static class CloudCalls
{
    /// <summary>After a failure.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan AnswerMax = TimeSpan.FromMinutes(2);

    public static async Task<CloudAnswer<T>> AskAsync<T>(
        Func<CancellationToken, Task<T>> call, TimeProvider time, CancellationToken stop)
    {
        using var limit = new CancellationTokenSource(AnswerMax, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, limit.Token);
        try
        {
            return new(await call(either.Token));
        }
        catch (IOException exception)
        {
            return new(default, exception.Message);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return new(default, $"the cloud did not answer within {AnswerMax.TotalMinutes} minutes");
        }
    }
}
