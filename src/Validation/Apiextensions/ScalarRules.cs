using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;

namespace Keelson.Validation.Apiextensions;

/// <summary>The checks of <see cref="ValueRules"/> that do not look into objects and lists.</summary>
internal static class ScalarRules
{
    /// <summary>Up to here, doubles hold every integer.</summary>
    private const double ExactMax = (1L << 53) - 1;

    public static void CheckType(DocumentNode value, Schema schema, FieldPath? path, ValueErrors found)
    {
        SchemaType type = TypeOf(value);
        bool fits = schema.Type switch
        {
            SchemaType.Any => true,
            _ when value.IsNull => schema.IsNullable,
            SchemaType.IntOrString => type is SchemaType.Integer or SchemaType.String,
            SchemaType.Number => type is SchemaType.Integer or SchemaType.Number,
            _ => type == schema.Type,
        };
        if (fits)
        {
            return;
        }

        // For a string with a format, kube-openapi compares the formats (pkg/validation/validate/type.go).
        if (schema is { Type: SchemaType.String, Format.Length: > 0 } && !value.IsNull && value is not DocumentList
            && StringFormats.Find(schema.Format, found.Features) is not null)
        {
            string format = type switch { SchemaType.Integer => "int64", SchemaType.Number => "float64", _ => "" };
            found.WrongType(path, format, schema.Format);
        }
        else
        {
            found.WrongType(path, NameOf(type), NameOf(schema.Type));
        }
    }

    public static void Check(DocumentNode value, Schema schema, FieldPath? path, ValueErrors found, ref long steps)
    {
        if (value is DocumentScalar { Kind: ScalarKind.Text, Text: var text })
        {
            CheckText(text, schema.Limits, path, found, ref steps);
            if (schema.Format.Length > 0 && StringFormats.Find(schema.Format, found.Features)?.Invoke(text) == false)
            {
                found.WrongType(path, text, schema.Format);
            }
        }
        else if (value is DocumentScalar { Kind: ScalarKind.Number } number)
        {
            if (found.Features.Has(Feature.NumberFormats) && !FitsFormat(number, schema))
            {
                OutOfRange(schema, path, found);
            }

            if (!ReferenceEquals(schema.Limits, SchemaLimits.None))
            {
                CheckNumber(number, schema.Limits, path, found);
            }
        }
    }

    public static void CheckEnum(
        DocumentNode value, IReadOnlyList<DocumentNode> allowed, FieldPath? path, ValueErrors found)
    {
        // Upstream allows no null, even if the list has one.
        if (allowed.Count > 0 && (value.IsNull || !allowed.Any(value.DeepEquals)))
        {
            NotInEnum(value, allowed, path, found);
        }
    }

    /// <param name="count">The size of a list or an object.</param>
    /// <param name="limits">Null for none.</param>
    /// <param name="unit">"items" or "properties".</param>
    /// <param name="path">The path of the list or object.</param>
    public static void CheckCount(
        int count, (long? Min, long? Max) limits, string unit, FieldPath? path, ValueErrors found)
    {
        if (count < limits.Min)
        {
            found.Should(path, count, $"have at least {limits.Min} {unit}");
        }

        if (count > limits.Max)
        {
            TooMany(count, (int)limits.Max.Value, path, found);
        }
    }

    /// <summary>kube-openapi, pkg/validation/validate/values.go: IsValueValidAgainstRange.</summary>
    private static bool FitsFormat(DocumentScalar number, Schema schema) => (schema.Type, schema.Format) switch
    {
        (SchemaType.Integer, "int32") => Documents.IntegerOf(number) is >= int.MinValue and <= int.MaxValue,
        (SchemaType.Number, "float") => float.IsFinite(float.Parse(number.Text, CultureInfo.InvariantCulture)),
        _ => true,
    };

    private static void OutOfRange(Schema schema, FieldPath? path, ValueErrors found) =>
        found.Add(null, (errors, field, _) => errors.Strict.Invalid(
            field, "", $"Checked value must be of type {NameOf(schema.Type)} with format {schema.Format} in {path}"));

    private static void TooMany(int count, int max, FieldPath? path, ValueErrors found) =>
        found.Add(path, (errors, field, _) => errors.TooMany(field, count, max));

    private static void TooLong(int max, FieldPath? path, ValueErrors found) =>
        found.Add(path, (errors, field, _) => errors.TooLong(field, max));

    private static void NotInEnum(
        DocumentNode value, IReadOnlyList<DocumentNode> allowed, FieldPath? path, ValueErrors found) =>
        found.Add(path, (errors, field, _) => errors.NotSupported(
            field,
            Documents.ToFieldValue(value),
            [.. allowed.Select(static item => item is DocumentScalar scalar ? scalar.Text : Documents.TextOf(item))]));

    private static SchemaType TypeOf(DocumentNode value) => value switch
    {
        DocumentObject => SchemaType.Object,
        DocumentList => SchemaType.Array,
        DocumentScalar { Kind: ScalarKind.Text } => SchemaType.String,
        DocumentScalar { Kind: ScalarKind.Bool } => SchemaType.Boolean,
        DocumentScalar { Kind: ScalarKind.Number } number =>
            Documents.IntegerOf(number) is null ? SchemaType.Number : SchemaType.Integer,
        _ => SchemaType.Any,
    };

    private static string NameOf(SchemaType type) => type switch
    {
        SchemaType.Any => "null",
        SchemaType.IntOrString => "integer,string",
        _ => type.ToString().ToLowerInvariant(),
    };

    /// <summary>Only the first error is reported. Lengths count characters, although the error says bytes.</summary>
    private static void CheckText(string text, SchemaLimits limits, FieldPath? path, ValueErrors found, ref long steps)
    {
        int length = limits is { MinLength: null, MaxLength: null } ? 0 : text.EnumerateRunes().Count();
        if (length > limits.MaxLength)
        {
            TooLong((int)limits.MaxLength.Value, path, found);
        }
        else if (length < limits.MinLength)
        {
            found.Should(path, text, $"be at least {limits.MinLength} chars long");
        }
        else if (limits.Pattern.Length > 0 && !Patterns.IsMatch(limits.Pattern, text, ref steps))
        {
            found.Should(path, text, $"match '{limits.Pattern}'");
        }
    }

    /// <summary>For an integer, upstream cuts the fractions off the limits.</summary>
    private static void CheckNumber(DocumentScalar value, SchemaLimits limits, FieldPath? path, ValueErrors found)
    {
        long? whole = Documents.IntegerOf(value);
        double number = double.Parse(value.Text, CultureInfo.InvariantCulture);
        static long Cut(double limit) => long.CreateSaturating(limit);
        string Format(double limit) =>
            whole is null ? GoNumbers.InText(limit) : Cut(limit).ToString(CultureInfo.InvariantCulture);
        int Compare(double limit) => whole?.CompareTo(Cut(limit)) ?? number.CompareTo(limit);
        if (limits.MultipleOf is { } factor && (whole is null ? factor : Cut(factor)) <= 0)
        {
            string shown = Format(factor);
            found.Add(path, (errors, field, name) => errors.Invalid(
                field,
                Documents.ToFieldValue(new DocumentScalar(ScalarKind.Number, shown)),
                $"factor MultipleOf declared for {name} must be positive: {shown}"));
        }
        else if (limits.MultipleOf is { } step && !(whole is null ? IsMultiple(number, step) : whole % Cut(step) == 0))
        {
            found.Should(path, Documents.ToFieldValue(value), $"be a multiple of {Format(step)}");
        }

        if (limits.Minimum is { } min && Compare(min) < (limits.ExclusiveMinimum ? 1 : 0))
        {
            found.Should(
                path, Documents.ToFieldValue(value),
                $"be greater than {OrEqual(limits.ExclusiveMinimum)}{Format(min)}");
        }

        if (limits.Maximum is { } max && Compare(max) > (limits.ExclusiveMaximum ? -1 : 0))
        {
            found.Should(
                path, Documents.ToFieldValue(value), $"be less than {OrEqual(limits.ExclusiveMaximum)}{Format(max)}");
        }
    }

    private static string OrEqual(bool isExclusive) => isExclusive ? "" : "or equal to ";

    /// <summary>Allows for rounding, as go-openapi's IsFloat64AJSONInteger does.</summary>
    private static bool IsMultiple(double number, double factor)
    {
        const double Tolerance = 1e-9;
        double times = factor < 1 ? 1 / factor * number : number / factor;
        return Math.Abs(times) <= ExactMax && Math.Abs(times - Math.Round(times)) <= Tolerance * Math.Abs(times);
    }
}
