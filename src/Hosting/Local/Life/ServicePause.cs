namespace Keelson.Hosting.Local.Life;

/// <summary>The service that runs a machine.</summary>
internal interface IMachineService
{
    Task<bool> IsRunningAsync();

    Task StopAsync();

    /// <summary>Does not wait until it is ready.</summary>
    Task StartAsync();
}

/// <summary>Stops the service for work that needs the lock of its data directory.</summary>
internal static class ServicePause
{
    /// <summary>After a success the caller starts the service. A failure leaves it running as before.</summary>
    /// <param name="work">Returns an exit code.</param>
    public static async Task<int> PauseAsync(this IMachineService service, Func<Task<int>> work)
    {
        bool wasRunning = await service.IsRunningAsync();
        int? code = null;
        try
        {
            await service.StopAsync();
            return (code = await work()).Value;
        }
        finally
        {
            if (wasRunning && code != 0)
            {
                await service.StartAsync();
            }
        }
    }
}
