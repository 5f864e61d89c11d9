using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Keelson.Cluster;

/// <summary>Stops the host with its replica, which is replaced or admitted again only when it starts.</summary>
internal sealed class ReplicaSupervisor(
    IServiceProvider services, IHostApplicationLifetime host, ILoggerFactory loggers) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await services.GetRequiredService<ClusterStore>().Stopped.WaitAsync(stoppingToken);
        loggers.CreateLogger(ClusterLog.Category).StopsProgram();
        Environment.ExitCode = 1;
        host.StopApplication();
    }
}
