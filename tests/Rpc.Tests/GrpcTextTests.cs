using Keelson.Rpc.Framing;

namespace Keelson.Rpc.Tests;

public sealed class GrpcTextTests
{
    [TestCase("1H", 3600_000)]
    [TestCase("2M", 120_000)]
    [TestCase("3S", 3_000)]
    [TestCase("99999999m", 99_999_999)]
    [TestCase("5000u", 5)]
    [TestCase("2000000n", 2)]
    public void Timeout_EachUnit_IsParsed(string text, long milliseconds)
    {
        bool isValid = GrpcTimeout.TryParse(text, out TimeSpan timeout);
        Assert.That((isValid, timeout), Is.EqualTo((true, TimeSpan.FromMilliseconds(milliseconds))));
    }

    [Test]
    public void Timeout_LongestOfAll_IsParsed() =>
        Assert.That(GrpcTimeout.TryParse("99999999H", out TimeSpan timeout) && timeout.TotalDays > 4_000_000, Is.True);

    [TestCase("")]
    [TestCase("m")]
    [TestCase("1")]
    [TestCase("1x")]
    [TestCase("-1S")]
    [TestCase("+1S")]
    [TestCase(" 1S")]
    [TestCase("123456789n")]
    public void Timeout_AgainstSpecification_IsRefused(string text) =>
        Assert.That(GrpcTimeout.TryParse(text, out _), Is.False);

    [SeededProperty]
    public bool MessageText_AnyText_SurvivesAndIsPrintableAscii(string? text)
    {
        // Lone surrogates cannot be encoded as UTF-8 and become U+FFFD before they are sent.
        string clean = System.Text.Encoding.UTF8.GetString(System.Text.Encoding.UTF8.GetBytes(text ?? string.Empty));
        string encoded = GrpcMessageText.Encode(clean);
        return encoded.All(static letter => letter is >= ' ' and <= '~') && Uri.UnescapeDataString(encoded) == clean;
    }

    [TestCase("100%", "100%25")]
    [TestCase("schön", "sch%C3%B6n")]
    public void MessageText_BeyondPrintableAscii_IsEscaped(string text, string encoded) =>
        Assert.That(GrpcMessageText.Encode(text), Is.EqualTo(encoded));
}
