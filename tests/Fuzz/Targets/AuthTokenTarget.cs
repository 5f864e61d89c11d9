using System.Text;
using Keelson.Fuzz.Driver;
using Keelson.StoreServer.Options;

namespace Keelson.Fuzz.Targets;

/// <summary>The text of --auth-token.</summary>
internal sealed class AuthTokenTarget : FuzzTarget
{
    private static readonly string[] Samples =
    [
        "simple",
        "jwt,pub-key=/a/b.pem,priv-key=c,sign-method=RS256,ttl=5m",
        "jwt,sign-method=HS512,priv-key=secret",
        "jwt,sign-method=ES384,=",
    ];

    public override string Name => "authtoken";

    public override int SmokeInputs => 37_500;

    public override Func<bool> Prepare(FuzzInput input)
    {
        string text = Encoding.Latin1.GetString(input.Parts[0]);
        return () =>
        {
            AuthTokenText? parsed = AuthTokenText.Parse(text, out string fault);
            FuzzViolationException.Require(parsed is not null || fault.Length > 0, "refused without a reason");
            FuzzViolationException.Require(
                parsed is null || parsed.Kind != AuthTokenText.Jwt || parsed.SignMethod.Length == 5, "no method");
            return parsed is not null;
        };
    }

    protected override IReadOnlyList<FuzzInput> CreateCorpus() =>
        [.. Samples.Select(text => new FuzzInput(Encoding.Latin1.GetBytes(text)))];
}
