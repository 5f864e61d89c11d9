using System.Text;
using Google.Protobuf;

namespace Keelson.StoreServer.Serving;

/// <summary>
/// Hashes passwords with bcrypt, as etcd does, which is slow on purpose. Only a few hashes run at a time, because other
/// requests need the processor too. Users take turns, so that guessing one user's password does not lock out the
/// others.
/// </summary>
/// <param name="cost">
/// Each increment doubles the time. As in etcd, a cost outside bcrypt's range is replaced by the default.
/// </param>
internal sealed class Passwords(long cost)
{
    /// <summary>bcrypt would ignore any further bytes.</summary>
    public const int BytesMax = 72;

    private const int WaitingMax = 1000;
    private const int CostMin = 4;
    private const int CostMax = 31;
    private const int CostDefault = 10;

    private readonly int _cost = CostOf(cost);
    private readonly Lazy<string> _dummyHash = new(() => BCrypt.Net.BCrypt.HashPassword("", CostOf(cost)));
    private readonly FairGate _gate = new(Math.Max(1, Environment.ProcessorCount / 2), WaitingMax);

    /// <summary>The slow step: whether a password has a hash.</summary>
    public Func<string, string, bool> Matches { get; init; } = Verify;

    /// <summary>Null if too many callers wait.</summary>
    /// <exception cref="OperationCanceledException">The caller left.</exception>
    public async ValueTask<ByteString?> HashAsync(string password, CancellationToken cancellation)
    {
        using IDisposable? turn = await _gate.EnterAsync("", cancellation);
        return turn is null
            ? null
            : ByteString.CopyFromUtf8(
                await Task.Run(() => BCrypt.Net.BCrypt.HashPassword(password, _cost), cancellation));
    }

    /// <param name="user">The user who logs in. All unknown users share one queue.</param>
    /// <param name="password">The password that the caller gave.</param>
    /// <param name="hash">
    /// The stored hash; null for an unknown user. That check takes just as long, so that timing does not reveal which
    /// users exist.
    /// </param>
    /// <inheritdoc cref="HashAsync"/>
    public async ValueTask<bool?> VerifyAsync(
        string user, string password, ByteString? hash, CancellationToken cancellation)
    {
        using IDisposable? turn = await _gate.EnterAsync(hash is null ? "" : user, cancellation);
        return turn is null
            ? null
            : await Task.Run(
                () => Matches(password, hash?.ToStringUtf8() ?? _dummyHash.Value) && hash is not null, cancellation);
    }

    public static bool IsTooLong(string password) => Encoding.UTF8.GetByteCount(password) > BytesMax;

    private static int CostOf(long cost) => cost is >= CostMin and <= CostMax ? (int)cost : CostDefault;

    private static bool Verify(string password, string hash)
    {
        try
        {
            return BCrypt.Net.BCrypt.Verify(password, hash);
        }
        catch (Exception exception) when (exception is BCrypt.Net.SaltParseException or ArgumentException)
        {
            // A restored backup may contain an invalid hash.
            return false;
        }
    }
}
