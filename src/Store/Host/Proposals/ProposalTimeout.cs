namespace Keelson.Store.Host.Proposals;

/// <summary>How long a caller waits for its request's outcome.</summary>
/// <param name="Milliseconds">The limit; <see cref="Forever"/> for none.</param>
/// <param name="Cancellation">Cancelled when the caller stops waiting.</param>
internal readonly record struct ProposalTimeout(long Milliseconds, CancellationToken Cancellation)
{
    public const long Forever = long.MaxValue;

    public static readonly ProposalTimeout Unlimited = new(Forever, CancellationToken.None);
}
