using System.Data.Common;
using System.Text.RegularExpressions;
using Keelson.Base.Input;
using Keelson.S3;

namespace Keelson.Tools.Keys.Sources;

/// <summary>What the argument of a command names: servers, or else a path or a backup's URL.</summary>
/// <param name="Text">A connection string for servers. No message repeats it: it may have a password.</param>
internal sealed partial record StoreName(string Text, bool IsOfServers)
{
    /// <summary>Other users of a machine can see a command's arguments.</summary>
    public const string PasswordVariable = "KEELSON_PASSWORD";

    private const string Endpoints = "Endpoints";

    private static readonly string[] UserKeys = ["User", "Username", "User ID"];

    /// <param name="password">For a connection string that has a user without one; null for none.</param>
    /// <exception cref="FormatException">The text names nothing.</exception>
    public static StoreName Parse(string text, string? password)
    {
        if (Path.Exists(text) || S3Location.IsUrl(text))
        {
            return new StoreName(text, IsOfServers: false);
        }

        if (BeginsWithKey().IsMatch(text))
        {
            return ParseConnectionString(text, password);
        }

        return BeginsWithAddress().IsMatch(text)
            ? new StoreName(new DbConnectionStringBuilder { [Endpoints] = text }.ConnectionString, IsOfServers: true)
            : OfPath(text);
    }

    private static StoreName ParseConnectionString(string text, string? password)
    {
        var values = new DbConnectionStringBuilder();
        try
        {
            values.ConnectionString = text;
        }
        catch (ArgumentException exception)
        {
            throw new FormatException($"expected a connection string, found: {exception.Message}", exception);
        }

        if (!values.ContainsKey(Endpoints))
        {
            // The other keys say how a program runs its store, so that program's own text can be given.
            return values.TryGetValue("Directory", out object? directory)
                ? OfPath((string)directory)
                : throw new FormatException(
                    "expected a path, or a connection string with Directory=./data or Endpoints=http://host:2379, "
                    + "found neither");
        }

        if (password is { Length: > 0 } && !values.ContainsKey("Password") && UserKeys.Any(values.ContainsKey))
        {
            values["Password"] = password;
        }

        return new StoreName(values.ConnectionString, IsOfServers: true);
    }

    private static StoreName OfPath(string path)
    {
        if (string.IsNullOrWhiteSpace(path))
        {
            throw new FormatException("expected a store, found an empty argument: is a variable not set?");
        }

        return PathText.FindUnexpanded("<store>", path) is { } error
            ? throw new FormatException(error)
            : new StoreName(path, IsOfServers: false);
    }

    [GeneratedRegex(@"^[\w :]+=")]
    private static partial Regex BeginsWithKey();

    /// <summary>A URL, or a host with a port.</summary>
    [GeneratedRegex(@"^(\w{2,}://|[^/\\]+:\d+(,|$))")]
    private static partial Regex BeginsWithAddress();
}
