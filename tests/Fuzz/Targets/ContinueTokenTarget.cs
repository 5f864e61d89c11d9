using System.Buffers.Text;
using System.Text;
using Keelson.ApiServer.Handlers;
using Keelson.Fuzz.Driver;

namespace Keelson.Fuzz.Targets;

/// <summary>The token that continues a list; clients can send arbitrary ones.</summary>
internal sealed class ContinueTokenTarget : FuzzTarget
{
    public override string Name => "continuetoken";

    public override int SmokeInputs => 15_000;

    public override Func<bool> Prepare(FuzzInput input)
    {
        // The second part is the decoded content, because mutations of the encoded token rarely get past the decoder.
        string text = Encoding.Latin1.GetString(input.Parts[0]);
        string encoded = Base64Url.EncodeToString(input.Parts[1]);
        return () => Read(text) & Read(encoded);
    }

    protected override IReadOnlyList<FuzzInput> CreateCorpus() =>
    [
        Sample(new ContinueToken(42, "default/web")),
        Sample(new ContinueToken(-1, "a")),
        Sample(new ContinueToken(long.MaxValue, "default/\u00fc")),
    ];

    private static FuzzInput Sample(ContinueToken token)
    {
        string text = token.Write();
        return new FuzzInput([Encoding.Latin1.GetBytes(text), Base64Url.DecodeFromChars(text)]);
    }

    private static bool Read(string text)
    {
        try
        {
            ContinueToken token = ContinueToken.Read(text);
            FuzzViolationException.Require(
                !token.LastKey.Split('/').Contains(".."), "a way out of the collection");
            FuzzViolationException.Require(
                ContinueToken.Read(token.Write()) == token, "a token that changes when it is handed on");
            return true;
        }
        catch (FormatException)
        {
            return false;
        }
    }
}
