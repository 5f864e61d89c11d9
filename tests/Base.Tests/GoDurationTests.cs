using Keelson.Base.Codec;

namespace Keelson.Base.Tests;

/// <summary>The test cases of Go's time package (time_test.go, TestParseDuration).</summary>
internal sealed class GoDurationTests
{
    [TestCase("0", 0)]
    [TestCase("5s", 5_000)]
    [TestCase("30s", 30_000)]
    [TestCase("1478s", 1_478_000)]
    [TestCase("-5s", -5_000)]
    [TestCase("+5s", 5_000)]
    [TestCase("5.0s", 5_000)]
    [TestCase("5.s", 5_000)]
    [TestCase(".5s", 500)]
    [TestCase("1.004s", 1_004)]
    [TestCase("12ms", 12)]
    [TestCase("3h30m", 12_600_000)]
    [TestCase("1m0.5s", 60_500)]
    [TestCase("10000us", 10)]
    [TestCase("10000µs", 10)]
    [TestCase("10000μs", 10)]
    [TestCase("5000000000ns", 5_000)]
    public void Text_Valid_IsRead(string text, long milliseconds)
    {
        Assert.That(GoDuration.TryParse(text, out TimeSpan duration), Is.True);
        Assert.That(duration, Is.EqualTo(TimeSpan.FromMilliseconds(milliseconds)));
    }

    [TestCase("")]
    [TestCase("3")]
    [TestCase("-")]
    [TestCase("s")]
    [TestCase(".")]
    [TestCase(".s")]
    [TestCase("1x")]
    [TestCase("1s ")]
    [TestCase("3000000h")]
    [TestCase("99999999999999999999999999h")]
    [TestCase("1.2.3s")]
    [TestCase("5s0")]
    public void Text_Invalid_IsRefused(string text) => Assert.That(GoDuration.TryParse(text, out _), Is.False);

    [Test]
    public void Format_IsGos(
        [Values("0s", "100ns", "1.5µs", "600.25ms", "59.0000001s", "5m0s", "25h0m1.5s", "-1ms")] string text)
    {
        Assert.That(GoDuration.TryParse(text, out TimeSpan duration), Is.True);
        Assert.That(GoDuration.Format(duration), Is.EqualTo(text));
    }

    [SeededProperty]
    public bool Text_Any_IsRefusedOrRead(string? text) =>
        GoDuration.TryParse(text ?? "", out TimeSpan duration) || duration == TimeSpan.Zero;
}
