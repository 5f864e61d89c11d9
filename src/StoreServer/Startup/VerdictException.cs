namespace Keelson.StoreServer.Startup;

/// <summary>A member must not go on as who it is.</summary>
internal sealed class VerdictException(StartDecision decision) : IOException(decision.Reason)
{
    public StartDecision Decision { get; } = decision;
}
