using System.Buffers.Binary;
using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using Keelson.Etcd;

namespace Keelson.StoreServer.Access;

/// <summary>
/// Tokens that expire when they are unused for a while. Each contains its user and issue time, and is signed with a
/// secret of the cluster, so that no member has to store it.
/// </summary>
/// <param name="idle">How long a token is valid without being used; members do not tell each other of its use.</param>
/// <param name="time">The clock. Members' clocks must differ by less than the idle time.</param>
internal sealed class SimpleTokens(TimeSpan idle, TimeProvider time) : ICallerTokens
{
    private readonly ConcurrentDictionary<string, Session> _sessions = new(StringComparer.Ordinal);
    private long _nextSweep;

    private long Now => time.GetUtcNow().ToUnixTimeMilliseconds();

    public string? Issue(AccessState state, string user)
    {
        byte[] content = [.. new byte[sizeof(long)], .. Encoding.UTF8.GetBytes(user)];
        BinaryPrimitives.WriteInt64BigEndian(content, Now);
        byte[] signature = Sign(state, state.FindUser(user)!, content);
        return $"{Base64Url.EncodeToString(content)}.{Base64Url.EncodeToString(signature)}";
    }

    public ValueTask<Caller?> ReadAsync(AccessState state, string token)
    {
        long now = Now;
        Sweep(now);
        if (!_sessions.TryGetValue(token, out Session? session) || !session.IsOf(state))
        {
            session = Read(state, token);
        }

        if (session is null || now - session.UsedAt > idle.TotalMilliseconds)
        {
            return default;
        }

        session.UsedAt = now;
        _sessions[token] = session;
        return new ValueTask<Caller?>(new Caller(session.User, state.Revision));
    }

    private static Session? Read(AccessState state, string token)
    {
        if (token.Split('.') is not [var first, var second] || !Base64Url.IsValid(first) || !Base64Url.IsValid(second))
        {
            return null;
        }

        byte[] content = Base64Url.DecodeFromChars(first);
        if (content.Length < sizeof(long) || state.Secret.Length == 0)
        {
            return null;
        }

        string name = Encoding.UTF8.GetString(content.AsSpan(sizeof(long)));
        return state.FindUser(name) is { } user
            && CryptographicOperations.FixedTimeEquals(Base64Url.DecodeFromChars(second), Sign(state, user, content))
            ? new Session(name, user.Password, state.Secret) { UsedAt = BinaryPrimitives.ReadInt64BigEndian(content) }
            : null;
    }

    /// <summary>
    /// The password hash is signed too, so a new password, or another user of the same name, invalidates the tokens.
    /// </summary>
    private static byte[] Sign(AccessState state, User user, ReadOnlySpan<byte> content)
    {
        byte[] signed = [.. content, 0, .. user.Password.Span];
        return HMACSHA256.HashData(state.Secret, signed);
    }

    private void Sweep(long now)
    {
        long due = Volatile.Read(ref _nextSweep);
        if (now < due || Interlocked.CompareExchange(ref _nextSweep, now + (long)idle.TotalMilliseconds, due) != due)
        {
            return;
        }

        foreach ((string token, Session session) in _sessions)
        {
            if (now - session.UsedAt > idle.TotalMilliseconds)
            {
                _sessions.TryRemove(token, out _);
            }
        }
    }

    /// <summary>A token that was verified and is in use on this member.</summary>
    private sealed record Session(string User, ByteString Password, byte[] Secret)
    {
        public required long UsedAt { get; set; }

        public bool IsOf(AccessState state) =>
            state.FindUser(User)?.Password == Password && state.Secret.AsSpan().SequenceEqual(Secret);
    }
}
