using Keelson.Base.Input;
using Keelson.EtcdServer.Logging;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Nodes;

namespace Keelson.Tools.Settings;

/// <summary>What the path in a flag leads to. That decides how the path is checked, and made absolute.</summary>
/// <param name="Validate">Says what the flag takes, if a path is not that. Null if the path's user checks it.</param>
internal sealed record PathKind(Func<string, string?>? Validate)
{
    public static PathKind Unchecked { get; } = new(Validate: null);

    public static PathKind Folder { get; } = new(ValidateDirectory);

    public static PathKind FolderOrNone { get; } = new(ValidateDirectory) { MayBeEmpty = true };

    public static PathKind ExistingFile { get; } = new(ValidateFile);

    public static PathKind FileOrNone { get; } = new(ValidateFile) { MayBeEmpty = true };

    public static PathKind OptionalFile { get; } = new(static path => Path.Exists(path) ? ValidateFile(path) : null);

    /// <summary>A file to write, or "-" for the standard output.</summary>
    public static PathKind Log { get; } = OptionalFile with
    {
        Rewrite = static (value, resolve) => value == "-" ? value : resolve(value),
    };

    public static PathKind RuntimeSocket { get; } = new(ValidateRuntime)
    {
        MayBeEmpty = true,
        Rewrite = static (value, resolve) => resolve(ContainerRuntimes.PathOf(value)),
    };

    /// <summary>HOST=FILE, comma-separated.</summary>
    public static PathKind FilesByHost { get; } = ListOf(static (item, resolve) =>
        item.Split('=', 2) is [var host, [_, ..] file] ? $"{host}={resolve(file)}" : item);

    /// <summary>Files and names such as "stderr", comma-separated.</summary>
    public static PathKind LogOutputs { get; } =
        ListOf(static (item, resolve) => LogTargets.IsFile(item) ? resolve(item) : item);

    /// <summary>Whether an empty value means "none". Elsewhere it points to a variable that is not set.</summary>
    public bool MayBeEmpty { get; private init; }

    private PathRewrite Rewrite { get; init; } = static (value, resolve) => resolve(value);

    /// <summary>Makes a flag mean the same in another directory, such as a service's.</summary>
    /// <param name="from">The directory at which a relative path begins.</param>
    /// <exception cref="FormatException">A path needs a shell.</exception>
    public GivenFlag MakeAbsolute(GivenFlag flag, string from)
    {
        string Resolve(string path) => PathText.FindUnexpanded(flag.Name, path, from) is { } error
            ? throw new FormatException(error)
            : Path.GetFullPath(path, from);
        return flag.Value is { Length: > 0 } value ? flag.WithValue(Rewrite(value, Resolve)) : flag;
    }

    private static PathKind ListOf(PathRewrite rewrite) => Unchecked with
    {
        Rewrite = (value, resolve) => string.Join(',', value.Split(',').Select(item => rewrite(item, resolve))),
    };

    private static string? ValidateDirectory(string path)
    {
        string? nearest = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        while (nearest is not null && !Path.Exists(nearest))
        {
            nearest = Path.GetDirectoryName(nearest);
        }

        return File.Exists(nearest)
            ? $"a directory, and {nearest} is a file: name a directory, or a path where one can be made"
            : null;
    }

    public static string? ValidateFile(string path)
    {
        if (Directory.Exists(path))
        {
            return $"a file, and {Path.GetFullPath(path)} is a directory: name the file in it";
        }

        return File.Exists(path)
            ? null
            : $"a file, and this user finds none at {Path.GetFullPath(path)}: correct the path, or create the file";
    }

    private static string? ValidateRuntime(string endpoint)
    {
        string found = ContainerRuntimes.ValidateSocket(ContainerRuntimes.PathOf(endpoint));
        return found.Length == 0
            ? null
            : $"the socket of a container runtime, and {found}: start the runtime, or name its socket "
                + $"(usually {string.Join(" or ", ContainerRuntimes.DefaultSockets.Take(2))})";
    }

    /// <summary>Replaces each path in a flag's value by the result of a function.</summary>
    private delegate string PathRewrite(string value, Func<string, string> resolve);
}
