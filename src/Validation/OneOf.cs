using System.Diagnostics.CodeAnalysis;

namespace Keelson.Validation;

/// <summary>Allows one of several fields. The first that is set is accepted, others are errors.</summary>
/// <param name="parent">The object with these fields.</param>
/// <param name="detail">The message for further fields.</param>
internal sealed class OneOf(FieldPath parent, string detail, FieldFaults errors)
{
    public bool IsTaken { get; private set; }

    /// <summary>True if this is the accepted field, whose value the caller checks.</summary>
    public bool Takes([NotNullWhen(true)] object? value, string name)
    {
        if (value is null)
        {
            return false;
        }

        if (IsTaken)
        {
            errors.Forbidden(parent.Child(name), detail);
            errors.Skip(parent.Child(name));
            return false;
        }

        IsTaken = true;
        return true;
    }
}
