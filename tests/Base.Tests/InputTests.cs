using Keelson.Base.Codec;
using Keelson.Base.Input;

namespace Keelson.Base.Tests;

/// <summary>Goal: what people type is read as they mean it, or not at all.</summary>
public sealed class InputTests
{
    [TestCase("0", "0s")]
    [TestCase(" 1h30m ", "1h30m0s")]
    [TestCase("7d", "168h0m0s")]
    [TestCase("1w 1.5D", "204h0m0s")]
    [TestCase("10min", "10m0s")]
    [TestCase("2 days 1 Hour", "49h0m0s")]
    [TestCase("00:00:00.25", "250ms")]
    [TestCase("1.12:00:00", "36h0m0s")]
    public void Duration_IsRead_AlsoAsItIsPrinted(string text, string expected)
    {
        TimeSpan read = DurationText.Parse(text)!.Value;
        Assert.That(GoDuration.Format(read), Is.EqualTo(expected));
        Assert.That(DurationText.Parse(expected), Is.EqualTo(read));
        Assert.That(DurationText.Parse($"{read}"), Is.EqualTo(read));
    }

    [Test]
    public void Duration_ThatIsAmbiguous_IsNotRead(
        [Values("", "259200", "1M", "1mo", "24:00:00", "1:30", "1h30", "1,5h", "-1d", "9999999999w")] string text) =>
        Assert.That(DurationText.Parse(text), Is.Null);

    [TestCase("1048576", 1L << 20)]
    [TestCase("512Mi", 512L << 20)]
    [TestCase("1.5 GiB", 3L << 29)]
    [TestCase("2.1 GB", 2_100_000_000)]
    [TestCase("20kb", 20_000L)]
    [TestCase("12 B", 12L)]
    [TestCase("512m", null)]
    [TestCase("1.5", null)]
    [TestCase("1,5GB", null)]
    [TestCase("9999999999999999999EiB", null)]
    public void Size_IsRead_UnlessAmbiguous(string text, long? expected) =>
        Assert.That(SizeText.Parse(text), Is.EqualTo(expected));

    [Test]
    public void Path_WithAPlaceholder_IsRefused_UnlessItsFolderWasMade(
        [Values("~/x", "$HOME/x", "%APPDATA%/x", @"%APPDATA%\x", "|DataDirectory|x")] string path)
    {
        DirectoryInfo from = Directory.CreateTempSubdirectory("keelson-test-");
        string? before = PathText.FindUnexpanded("Directory", path, from.FullName);
        from.CreateSubdirectory(path);
        string? after = PathText.FindUnexpanded("Directory", path, from.FullName);
        from.Delete(recursive: true);

        Assert.That(before, Does.Contain("is not expanded"));
        Assert.That((string?[])[after, PathText.FindUnexpanded("Directory", $"./{path}")], Is.All.Null);
    }
}
