using Microsoft.Extensions.Logging;

namespace Keelson.Rpc.Server;

/// <summary>A log that keeps track of which failures last, and so has to learn when they end.</summary>
internal interface IRecoveryLog : ILogger
{
    /// <param name="failure">The name of the method that has logged it.</param>
    /// <param name="subject">The first value of that message; null for all.</param>
    void Forget(string failure, string? subject);
}
