namespace Keelson.Validation;

/// <summary>File paths that must not leave their directory (kubernetes, pkg/apis/core/validation).</summary>
internal static class PathRules
{
    private const int ModeMax = 511;

    /// <summary>A backstep is a ".." segment.</summary>
    public static void CheckNoBacksteps(string path, FieldPath field, FieldFaults errors)
    {
        if (HasBacksteps(path))
        {
            errors.Invalid(field, path, "must not contain '..'");
        }
    }

    public static bool HasBacksteps(string path) => path.Split('/').Contains("..");

    /// <summary>The path must be relative and must not leave its directory.</summary>
    public static void CheckDescending(string path, FieldPath field, FieldFaults errors)
    {
        if (path.StartsWith('/'))
        {
            errors.Invalid(field, path, "must be a relative path");
        }

        CheckNoBacksteps(path, field, errors);
    }

    /// <summary>
    /// A file in a volume that the kubelet fills. Names that begin with ".." are reserved for the kubelet.
    /// </summary>
    public static void CheckFile(string path, FieldPath field, FieldFaults errors)
    {
        if (path.Length == 0)
        {
            errors.Required(field);
        }

        CheckDescending(path, field, errors);
        if (path.StartsWith("..", StringComparison.Ordinal) && !path.StartsWith("../", StringComparison.Ordinal))
        {
            errors.Invalid(field, path, "must not start with '..'");
        }
    }

    public static void CheckMode(int? mode, FieldPath field, FieldFaults errors)
    {
        if (mode is < 0 or > ModeMax)
        {
            errors.Invalid(field, mode, "must be a number between 0 and 0777 (octal), both inclusive");
        }
    }
}
