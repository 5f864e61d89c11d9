using System.Text.RegularExpressions;
using Amazon.Runtime;

namespace Keelson.S3;

/// <summary>
/// The profiles of AWS's credentials and config files. The SDK's reader takes quotes and comments for a part of a key,
/// and repeats a malformed line, which may be the secret, in its error.
/// </summary>
internal sealed partial class AwsProfiles
{
    public const string Default = "default";

    private readonly Dictionary<(string Profile, string Name), string> _values = [];

    /// <summary>A nested setting, such as the addressing_style below s3, goes by its own name.</summary>
    public string? this[string profile, string name] => _values.GetValueOrDefault((profile, name));

    public IEnumerable<string> Names => _values.Keys.Select(static key => key.Profile).Distinct();

    /// <summary>Reads a file that a setting of ours names.</summary>
    /// <exception cref="AmazonClientException">It cannot be read, or is malformed.</exception>
    public static AwsProfiles Read(string file)
    {
        var profiles = new AwsProfiles();
        return profiles.Add(file) is { } fault
            ? throw new AmazonClientException($"{Expect(Default, file)}, found {fault}")
            : profiles;
    }

    /// <summary>Reads what it can of the user's files. They may be absent, or be meant for other programs.</summary>
    public static AwsProfiles ReadUsual(Func<string, string?> variable)
    {
        var profiles = new AwsProfiles();
        string home = variable("HOME") ?? Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        _ = profiles.Add(variable("AWS_CONFIG_FILE") ?? $"{home}/.aws/config");
        _ = profiles.Add(variable("AWS_SHARED_CREDENTIALS_FILE") ?? $"{home}/.aws/credentials");
        return profiles;
    }

    public static string Expect(string profile, string file) =>
        $"expected [{profile}] with aws_access_key_id and aws_secret_access_key, or with a role, in {file}";

    [GeneratedRegex("""^\[\s*(profile\s+)?["']?(?<name>.*?)["']?\s*\]\s*([#;].*)?$""")]
    private static partial Regex Section();

    [GeneratedRegex(@"^(export\s+)?(?<name>[^=:]+?)\s*[=:]\s*(?<value>.*)$")]
    private static partial Regex Setting();

    /// <summary>A comment needs a blank before it, since other services allow any character in a secret.</summary>
    [GeneratedRegex("""^("(?<text>[^"]*)"|'(?<text>[^']*)'|(?<text>.*?))(\s+[#;].*)?$""")]
    private static partial Regex Value();

    /// <summary>Returns what is wrong with the file, or null.</summary>
    private string? Add(string file)
    {
        string[] lines;
        try
        {
            lines = Array.ConvertAll(File.ReadAllLines(file), static line => line.Trim());
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return Path.Exists(file) ? $"no file that this user can read: {exception.Message}" : "no such file";
        }

        (string profile, string? fault) = (Default, null);
        foreach ((int index, string line) in lines.Index().Where(static each => each.Item is [not ('#' or ';'), ..]))
        {
            if (Section().Match(line) is { Success: true } section)
            {
                profile = section.Groups["name"].Value;
            }
            else if (Setting().Match(line) is { Success: true } setting)
            {
                Set(profile, setting.Groups["name"].Value.ToLowerInvariant(), setting.Groups["value"].Value);
            }
            else
            {
                fault ??= $"a line that is neither [NAME] nor NAME = VALUE: line {index + 1}";
            }
        }

        return fault;
    }

    private void Set(string profile, string name, string text)
    {
        // A command's quotes are for the shell.
        if ((name == "credential_process" ? text : Value().Match(text).Groups["text"].Value) is [_, ..] value)
        {
            _values[(profile, name)] = value;
        }
    }
}
