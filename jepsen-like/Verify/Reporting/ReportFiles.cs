using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Keelson.Bench.Load.Reports;

namespace Keelson.Chaos.Reporting;

/// <summary>A folder's report as JSON and as a page. A new run is added to those that are there.</summary>
internal sealed partial class ReportFiles(string folder)
{
    public const string JsonName = "report.json";

    private static readonly JsonSerializerOptions Options =
        new(ResultFile.Options) { Converters = { new Redaction() }, WriteIndented = true };

    private readonly Lock _gate = new();
    private readonly List<RunRecord> _earlier = Read(folder);

    public static List<RunRecord> Read(string folder)
    {
        string path = Path.Combine(folder, JsonName);
        try
        {
            return File.Exists(path) ? Parse(File.ReadAllText(path)) : [];
        }
        catch (JsonException other)
        {
            throw new IOException($"{path} is no report of this version: name another folder", other);
        }
    }

    /// <summary>Keeps other runs out of a folder, since each would drop the other's results and data.</summary>
    /// <exception cref="IOException">The folder is in use, or a report would replace somebody else's file.</exception>
    public static IDisposable Claim(string folder)
    {
        string page = Path.Combine(Directory.CreateDirectory(folder).FullName, ReportPage.FileName);
        if (File.Exists(page)
            && (Read(folder) is [] || !File.ReadAllText(page).Contains(ReportPage.Mark, StringComparison.Ordinal)))
        {
            throw new IOException($"{page} was not made from a {JsonName} beside it: name another folder");
        }

        string path = Path.Combine(folder, ".keelson-verify.lock");
        try
        {
            return File.OpenHandle(
                path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, FileOptions.DeleteOnClose);
        }
        catch (IOException taken) when (File.Exists(path))
        {
            throw new IOException($"another run uses {folder}: wait for it, or name another --report", taken);
        }
    }

    public void Write(RunRecord run)
    {
        lock (_gate)
        {
            string json = JsonSerializer.Serialize<RunRecord[]>([.. _earlier, run], Options);
            Replace(JsonName, json);

            // The page is made from the JSON, so it has no text that the redaction has not seen.
            Replace(ReportPage.FileName, new ReportPage(Parse(json)).Render());
        }
    }

    private static List<RunRecord> Parse(string json) =>
        JsonSerializer.Deserialize<List<RunRecord>>(json, Options) is [not null, ..] runs
            ? runs
            : throw new JsonException("it has no run");

    /// <summary>The password in a URL, and the value of a flag or variable whose name says that it is secret.</summary>
    [GeneratedRegex(
        """(?<=://[^\s/:@]*:)\S+(?=@)|"""
            + """(?<=(password|secret|token)=|--[\w-]*(password|secret|token) )("[^"]*"|[^\s']+)""",
        RegexOptions.IgnoreCase)]
    private static partial Regex Secret();

    private void Replace(string name, string text)
    {
        string path = Path.Combine(Directory.CreateDirectory(folder).FullName, name);
        string draft = $"{path}.{Guid.NewGuid():N}";
        File.WriteAllText(draft, text);
        File.Move(draft, path, overwrite: true);
    }

    private sealed class Redaction : JsonConverter<string>
    {
        private const int LengthMax = 8_000;

        public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetString();

        public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) =>
            writer.WriteStringValue(
                Secret().Replace(value.Length > LengthMax ? $"{value[..LengthMax]}…" : value, "***"));
    }
}
