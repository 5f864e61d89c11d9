namespace Keelson.ApiServer.Authorization.Nodes;

/// <summary>What the rules for nodes say of a request.</summary>
/// <param name="IsAllowed">Other rules may still allow what these do not.</param>
/// <param name="Reason">The reason of a refusal; may be empty.</param>
internal readonly record struct NodeVerdict(bool IsAllowed, string Reason = "")
{
    /// <inheritdoc cref="AccessDecision.DependsOnPods"/>
    public bool DependsOnPods { get; init; }

    public static implicit operator NodeVerdict(string reason) => new(false, reason);
}
