using Keelson.Base;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.Hosting.ControlPlane;

/// <summary>
/// Reports a <c>--cloud-config</c> that has become unusable. The cloud provider reads it only on the leading master,
/// and only when it needs a machine.
/// </summary>
internal sealed class CloudFileCheck(ICloudSource cloud, TimeProvider time, ILogger logger)
{
    public async Task RunAsync(CancellationToken stop)
    {
        string? logged = null;
        while (true)
        {
            try
            {
                cloud.Check();
                logged = null;
                logger.Recovered(nameof(MasterLogMessages.CloudConfigUnusable));
            }
            catch (IOException exception)
            {
                if (exception.Message != logged)
                {
                    logged = exception.Message;
                    logger.CloudConfigUnusable(logged);
                }
            }

            await Task.Delay(RetryDelays.AfterLastingFailure, time, stop);
        }
    }
}
