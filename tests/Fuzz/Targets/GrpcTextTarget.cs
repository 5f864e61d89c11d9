using System.Text;
using Keelson.Fuzz.Driver;
using Keelson.Rpc.Framing;

namespace Keelson.Fuzz.Targets;

/// <summary>The headers grpc-timeout and grpc-message.</summary>
internal sealed class GrpcTextTarget : FuzzTarget
{
    private static readonly string[] Samples = ["99999999H", "1m", "10S", "000u", "5n", "7M"];

    public override string Name => "grpctext";

    public override int SmokeInputs => 37_500;

    public override Func<bool> Prepare(FuzzInput input)
    {
        // HTTP/2 headers are bytes; each becomes one character.
        string text = Encoding.Latin1.GetString(input.Parts[0]);
        return () =>
        {
            string again = Uri.UnescapeDataString(GrpcMessageText.Encode(text));
            FuzzViolationException.Require(again == text, "encoding and decoding changed a message");
            return ReadTimeout(text);
        };
    }

    protected override IReadOnlyList<FuzzInput> CreateCorpus() =>
        [.. Samples.Select(text => new FuzzInput(Encoding.Latin1.GetBytes(text)))];

    private static bool ReadTimeout(string text)
    {
        if (!GrpcTimeout.TryParse(text, out TimeSpan timeout))
        {
            return false;
        }

        FuzzViolationException.Require(timeout >= TimeSpan.Zero, "a timeout below zero");
        return true;
    }
}
