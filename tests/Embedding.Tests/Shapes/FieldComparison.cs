using System.Collections;
using System.Reflection;

namespace Keelson.Embedding.Tests.Shapes;

/// <summary>Compares two objects by their fields. It knows nothing of JSON or of the store's own check.</summary>
internal static class FieldComparison
{
    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    public static bool AreEqual(object? one, object? other) => Differences(one, other, "").FirstOrDefault() is null;

    public static IEnumerable<string> Differences(object? one, object? other, string path)
    {
        if (one == other || one is Delegate or Lazy<string>)
        {
            return [];
        }

        // The length of the path ends a cycle.
        if (one is null || other is null || path.Length > 500)
        {
            return [path];
        }

        Type type = one.GetType();
        if (type.IsPrimitive || one is string or Enum or decimal or Uri or Type or Stage)
        {
            return one.Equals(other) ? [] : [path];
        }

        if (one is IEnumerable elements && other is IEnumerable others)
        {
            object?[] left = [ComparerOf(one), .. elements.Cast<object?>()];
            object?[] right = [ComparerOf(other), .. others.Cast<object?>()];
            return left.Length != right.Length
                ? [$"{path}.Count"]
                : left.SelectMany((each, index) => Differences(each, right[index], $"{path}[{index - 1}]"))
                    .Concat(OfFields(one, other, path, type.Assembly == typeof(Page).Assembly ? type : null, true));
        }

        return type == other.GetType() ? OfFields(one, other, path, type, false) : [$"{path}.GetType()"];
    }

    private static IEnumerable<string> OfFields(object one, object other, string path, Type? type, bool isOwnOnly) =>
        type is null
            ? []
            : type.GetFields(Declared)
                .SelectMany(field => Differences(field.GetValue(one), field.GetValue(other), $"{path}.{field.Name}"))
                .Concat(OfFields(one, other, path, isOwnOnly ? null : type.BaseType, false));

    /// <summary>The corpus has one comparer that differs from the default.</summary>
    private static bool ComparerOf(object collection) =>
        collection.GetType().GetProperty("Comparer")?.GetValue(collection) == StringComparer.OrdinalIgnoreCase;
}
