namespace Keelson.Kinds.Emitting;

/// <summary>A field of an object or of a nested one, with the expression that reads it.</summary>
/// <param name="Code">Relative to the object.</param>
/// <param name="Last">The field at the end of the path.</param>
/// <param name="CanBeNull">The field, or an object on the path, can be null.</param>
internal sealed record MemberPath(string Code, Member Last, bool CanBeNull)
{
    /// <summary>The scalar type; null for objects, lists and maps.</summary>
    public Scalar? Scalar => Last.Field.Shape == FieldShape.Single ? Last.Scalar : null;

    /// <summary>The operator for accessing a member of the value.</summary>
    public string Dot => Last.IsNeverNull ? "." : "?.";

    /// <param name="catalog">All types.</param>
    /// <param name="type">The type of the object.</param>
    /// <param name="path">Field names: "spec.nodeName".</param>
    /// <returns>Null if the path does not exist.</returns>
    public static MemberPath? Find(TypeCatalog catalog, DescribedType type, string path)
    {
        MemberPath? found = null;
        DescribedType? owner = type;
        foreach (string name in path.Split('.'))
        {
            Member? member = owner is null
                ? null
                : Member.Of(catalog, owner).FirstOrDefault(member => member.JsonName == name);
            if (member is null)
            {
                return null;
            }

            string code = found is null ? member.Name : $"{found.Code}{found.Dot}{member.Name}";
            found = new MemberPath(code, member, !member.IsNeverNull || found?.CanBeNull == true);
            owner = member.Field.Shape == FieldShape.Single ? member.Object : null;
        }

        return found;
    }
}
