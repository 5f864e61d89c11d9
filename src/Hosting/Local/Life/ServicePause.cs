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
    public static async Task PauseAsync(this IMachineService service, Func<Task> work)
    {
        bool wasRunning = await service.IsRunningAsync();
        try
        {
            await service.StopAsync();
            await work();
        }
        catch when (wasRunning)
        {
            await service.StartAsync();
            throw;
        }
    }
}
