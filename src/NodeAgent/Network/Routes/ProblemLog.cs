using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Network.Routes;

/// <summary>Logs each problem of a part of the pod network when it begins, and when it ends.</summary>
internal sealed class ProblemLog(ILogger logger)
{
    private HashSet<string> _logged = [];

    /// <param name="problems">All that exist now.</param>
    public void Set(IReadOnlyCollection<string> problems)
    {
        foreach (string problem in problems.Except(_logged))
        {
            logger.PodNetworkIncomplete(problem);
        }

        foreach (string solved in _logged.Except(problems))
        {
            logger.Recovered(nameof(PodNetworkLogMessages.PodNetworkIncomplete), solved);
        }

        _logged = [.. problems];
    }
}
