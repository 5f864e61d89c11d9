using System.Diagnostics.CodeAnalysis;
using Keelson.StoreServer.Options;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Keelson.StoreServer.Access;

/// <summary>
/// JSON Web Tokens, which others can issue too. Each names the auth revision at which it was issued, and gives no
/// access to keys after a later change (etcd 3.5, auth/jwt.go).
/// </summary>
internal sealed class JwtTokens : ICallerTokens
{
    private const string UserClaim = "username";
    private const string RevisionClaim = "revision";

    private readonly JsonWebTokenHandler _handler = new() { SetDefaultTimesOnTokenCreation = false };
    private readonly JwtKey _key;
    private readonly TimeSpan _ttl;
    private readonly TimeProvider _time;

    /// <exception cref="IOException">A key file is missing or has no such key.</exception>
    public JwtTokens(AuthTokenText options, TimeProvider time)
    {
        _key = JwtKey.Load(options);
        _ttl = options.Ttl;
        _time = time;
    }

    public string? Issue(AccessState state, string user) => _key.CanSign
        ? _handler.CreateToken(new SecurityTokenDescriptor
        {
            Expires = (_time.GetUtcNow() + _ttl).UtcDateTime,
            SigningCredentials = new SigningCredentials(_key.Key, _key.Algorithm),
            Claims = new Dictionary<string, object> { [UserClaim] = user, [RevisionClaim] = state.Revision },
        })
        : null;

    [SuppressMessage("Security", "CA5404", Justification = "etcd's tokens say neither; without an end they last.")]
    public async ValueTask<Caller?> ReadAsync(AccessState state, string token)
    {
        TokenValidationResult result = await _handler.ValidateTokenAsync(token, new TokenValidationParameters
        {
            ValidateIssuer = false,
            ValidateAudience = false,
            RequireExpirationTime = false,
            ValidAlgorithms = [_key.Algorithm],
            IssuerSigningKey = _key.Key,
            LifetimeValidator = IsValidNow,
        });
        return result.SecurityToken is JsonWebToken read && result.IsValid
            && read.TryGetPayloadValue(UserClaim, out string user)
            && read.TryGetPayloadValue(RevisionClaim, out long revision)
            ? new Caller(user, revision)
            : null;
    }

    private bool IsValidNow(
        DateTime? notBefore, DateTime? expires, SecurityToken token, TokenValidationParameters parameters)
    {
        DateTime now = _time.GetUtcNow().UtcDateTime;
        return !(notBefore > now) && !(expires <= now);
    }
}
