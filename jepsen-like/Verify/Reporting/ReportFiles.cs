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
        JsonSerializer.Deserialize<List<RunRecord>>(json, Options) ?? [];

    /// <summary>The password in a URL, and the value of a flag or variable whose name says that it is secret.</summary>
    [GeneratedRegex(
        """(?<=://[^\s/:@]*:)\S+(?=@)|"""
            + """(?<=(password|secret|token)=|--[\w-]*(password|secret|token) )("[^"]*"|[^\s']+)""",
        RegexOptions.IgnoreCase)]
    private static partial Regex Secret();

    private void Replace(string name, string text)
    {
        string path = Path.Combine(Directory.CreateDirectory(folder).FullName, name);
        File.WriteAllText($"{path}.new", text);
        File.Move($"{path}.new", path, overwrite: true);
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
