namespace Keelson.Controllers.Cloud;

/// <summary>Calls a cloud, which may fail or hang.</summary>
internal static class CloudCalls
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromMinutes(2);

    public static async Task<CloudResult<T>> CallAsync<T>(
        Func<CancellationToken, Task<T>> call, TimeProvider time, CancellationToken stop)
    {
        using var limit = new CancellationTokenSource(CallTimeout, time);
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
            return new(default, $"the cloud provider did not respond within {CallTimeout.TotalMinutes} minutes");
        }
    }
}
