using Keelson.Objects.Json;
using Keelson.Objects.Patches;
using Keelson.Objects.Tables;

namespace Keelson.ApiServer.Registry.Resources;

/// <summary>Finds the properties of a JSON document that its decoder has skipped, and that say something.</summary>
internal static class UnknownJsonFields
{
    /// <summary>Adds the path of each, such as <c>spec.containers[0].later</c>.</summary>
    /// <param name="problems">What the decoder has reported.</param>
    public static void Find(
        ReadOnlySpan<byte> document, TypeTable type, IEnumerable<FieldProblem> problems, ICollection<string> found)
    {
        HashSet<string>? ignorable = null;
        foreach (FieldProblem problem in problems.Where(static problem => !problem.IsDuplicate))
        {
            if (ignorable is null)
            {
                ignorable = new HashSet<string>(StringComparer.Ordinal);
                FindIgnorable(DocumentNode.Parse(document), type, path: "", ignorable);
            }

            string path = FieldProblems.PathOf(document, problem.Offset);
            if (!ignorable.Contains(path))
            {
                found.Add(path);
            }
        }
    }

    private static void FindIgnorable(DocumentNode node, TypeTable type, string path, HashSet<string> ignorable)
    {
        if (node is DocumentList list)
        {
            for (int index = 0; index < list.Elements.Count; index++)
            {
                FindIgnorable(list.Elements[index], type, $"{path}[{index}]", ignorable);
            }
        }

        if (node is not DocumentObject parent)
        {
            return;
        }

        foreach ((string name, DocumentNode member) in parent.Members)
        {
            string inner = path.Length == 0 ? name : $"{path}.{name}";
            FieldRow? row = type.Find(name);
            bool isEmpty = member is DocumentObject { Members.Count: 0 };
            // To Go, null is the same as no value.
            if (row is null && (member.IsNull || IgnorableFields.Contains(type, name, isEmpty)))
            {
                ignorable.Add(inner);
            }
            else if (row is { Object: { } table, Shape: not FieldShape.Map })
            {
                FindIgnorable(member, table, inner, ignorable);
            }
        }
    }
}
