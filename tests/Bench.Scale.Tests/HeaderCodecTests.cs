using Keelson.Bench.Scale.Wire;

namespace Keelson.Bench.Scale.Tests;

public sealed class HeaderCodecTests
{
    // The last three are from RFC 7541, appendices C.5.1, C.6.1 and C.6.2.
    [TestCase("2088", ExpectedResult = 200)]
    [TestCase("8d", ExpectedResult = 404)]
    [TestCase("4803333032", ExpectedResult = 302)]
    [TestCase("48826402", ExpectedResult = 302)]
    [TestCase("4883640eff", ExpectedResult = 307)]
    public int ReadStatus_InEachEncoding_GivesTheCode(string block) =>
        HeaderCodec.ReadStatus(Convert.FromHexString(block));
}
