using System.Text.RegularExpressions;

namespace Keelson.Objects;

/// <summary>Checks names of images by the grammar of references (github.com/distribution/reference).</summary>
internal static partial class ImageNames
{
    private const int PathLengthMax = 255;

    /// <summary>Why the image name is invalid, in the kubelet's words; null if it is valid.</summary>
    public static string? Validate(string image) => FindError(image) is { } error
        ? $"Failed to apply default image tag \"{image}\": couldn't parse image name \"{image}\": {error}"
        : null;

    public static bool IsValid(string image) => FindError(image) is null;

    public static bool IsID(string image) => image.Length == 64 && image.All(char.IsAsciiHexDigitLower);

    private static string? FindError(string image)
    {
        string[] parts = image.Split('/', 2);
        bool hasRegistry = parts.Length == 2
            && (parts[0] == "localhost"
                || parts[0].Any(static character => character is '.' or ':' or (>= 'A' and <= 'Z')));
        string rest = hasRegistry ? parts[1] : parts.Length == 2 ? image : $"library/{image}";
        string repository = rest.Split(':')[0];
        return repository.Any(char.IsUpper)
                ? $"invalid reference format: repository name ({repository}) must be lowercase"
            : !Repository().IsMatch(rest) || (hasRegistry && !Registry().IsMatch(parts[0])) ? "invalid reference format"
            : repository.Split('@')[0].Length > PathLengthMax
                ? $"repository name must not be more than {PathLengthMax} characters"
            : null;
    }

    [GeneratedRegex(@"\A(?:[a-zA-Z0-9](?:[a-zA-Z0-9.-]*[a-zA-Z0-9])?|\[[a-fA-F0-9:]+\])(?::[0-9]+)?\z")]
    private static partial Regex Registry();

    /// <summary>A path, a tag and a digest.</summary>
    [GeneratedRegex(@"\A[a-z0-9]+(?:(?:[./_]|__|-+)[a-z0-9]+)*(?::[a-zA-Z0-9_][a-zA-Z0-9_.-]{0,127})?"
        + @"(?:@[a-zA-Z][a-zA-Z0-9+._-]*:[a-fA-F0-9]{32,})?\z")]
    private static partial Regex Repository();
}
