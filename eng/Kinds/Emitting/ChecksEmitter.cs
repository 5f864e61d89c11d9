namespace Keelson.Kinds.Emitting;

/// <summary>
/// Generates the method that checks a type's limits: its own fields first, then nested objects. Types without limits,
/// and without nested ones, get no method.
/// </summary>
internal static class ChecksEmitter
{
    public static void Emit(CodeText code, TypeCatalog catalog, DescribedType type, IReadOnlyList<Member> members)
    {
        if (!catalog.HasChecks(type))
        {
            return;
        }

        // Kinds can be top-level objects or nested.
        string heading = type.IsKind ? "override void CheckFields(FieldPath? path" : "void CheckFields(FieldPath path";
        code.Line();
        code.Block($"internal {heading}, FieldFaults faults)", () =>
        {
            foreach (Member member in members)
            {
                string path =
                    type.IsKind ? $"Below(path, \"{member.JsonName}\")" : $"path.Child(\"{member.JsonName}\")";
                if (member.Field.Checks != FieldChecks.None)
                {
                    CheckOwn(code, type, member, path);
                }

                if (member is { Object: not null, Field.IsUnchecked: false } && catalog.HasChecks(member.Object))
                {
                    Descend(code, member, path);
                }
            }
        });
    }

    private static void CheckOwn(CodeText code, DescribedType type, Member member, string path)
    {
        FieldChecks checks = member.Field.Checks;
        bool isNumber = member is { Field.Shape: FieldShape.Single, Scalar.CSharp: "int" or "long" };
        bool isText = member is { Field.Shape: not FieldShape.Map, Scalar.CSharp: "string" };
        if ((checks.Allowed is not null && !isText) || (!isNumber && (checks.Minimum ?? checks.Maximum) is not null))
        {
            throw new DescriptionException(
                type.Path,
                member.Field.Line,
                $"{member.Field.Name} cannot be checked so: enum is for text, min and max are for whole numbers");
        }

        string otherwise = "";
        if (checks.IsNeeded)
        {
            code.Block($"if ({IsAbsent(member)})", () => code.Line($"faults.Required({path}, \"\");"));
            otherwise = "else ";
        }

        if (checks.Allowed is { } allowed)
        {
            CheckText(code, member, path, allowed, otherwise);
        }
        else if (isNumber && (checks.Minimum ?? checks.Maximum) is not null)
        {
            CheckNumber(code, member, path, otherwise);
        }
    }

    private static string IsAbsent(Member member) => member switch
    {
        { Field.Shape: not FieldShape.Single } => $"{member.Name} is not {{ Count: > 0 }}",
        { Scalar.CSharp: "string", IsNeverNull: false } => $"string.IsNullOrEmpty({member.Name})",
        { IsNeverNull: true, Scalar: { } scalar } => $"{member.Name} == {scalar.Zero}",
        _ => $"{member.Name} is null",
    };

    /// <summary>An optional string may be empty.</summary>
    private static void CheckText(
        CodeText code, Member member, string path, IReadOnlyList<string> allowed, string otherwise)
    {
        string names = string.Join(", ", allowed.Select(value => $"\"{value}\""));
        string pattern = string.Join(" or ", allowed.Select(value => $"\"{value}\""));
        if (member.Field.Shape == FieldShape.List)
        {
            code.Block($"{otherwise}if ({member.Name} is not null)", () =>
                code.Block($"foreach (string item in {member.Name})", () =>
                    code.Block($"if (item is not ({pattern}))", () =>
                        code.Line($"faults.NotSupported({path}, item, {names});"))));
            return;
        }

        string absent = !member.IsNeverNull ? "null or " : member.Field.Presence == Presence.Plain ? "\"\" or " : "";
        code.Block($"{otherwise}if ({member.Name} is not ({absent}{pattern}))", () =>
            code.Line($"faults.NotSupported({path}, {member.Name}, {names});"));
    }

    private static void CheckNumber(CodeText code, Member member, string path, string otherwise)
    {
        FieldChecks checks = member.Field.Checks;
        string belowMin = checks.Minimum is { } minimum ? $"< {minimum}" : "";
        string aboveMax = checks.Maximum is { } maximum ? $"> {maximum}" : "";
        string both = string.Join(" or ", new[] { belowMin, aboveMax }.Where(part => part.Length > 0));
        string value = member.IsNeverNull ? member.Name : $"{member.Name}.Value";
        // Zero means "not set" for fields that omit it.
        bool mayBeZero = member is { IsNeverNull: true, Field.Presence: Presence.Plain };
        string condition = mayBeZero ? $"{member.Name} is not 0 and ({both})" : $"{member.Name} is {both}";
        string detail = checks switch
        {
            { Minimum: not null, Maximum: not null } =>
                $"must be between {checks.Minimum} and {checks.Maximum}, inclusive",
            { IsPositive: true } => "must be greater than 0",
            { Minimum: not null } => $"must be greater than or equal to {checks.Minimum}",
            _ => $"must be less than or equal to {checks.Maximum}",
        };
        code.Block($"{otherwise}if ({condition})", () => code.Line($"faults.Invalid({path}, {value}, \"{detail}\");"));
    }

    private static void Descend(CodeText code, Member member, string path)
    {
        switch (member.Field.Shape)
        {
            case FieldShape.Single:
                code.Line($"{member.Name}{(member.IsNeverNull ? "" : "?")}.CheckFields({path}, faults);");
                break;
            case FieldShape.List:
                code.Block($"for (int index = 0; index < ({member.Name}?.Count ?? 0); index++)", () =>
                    code.Line($"{member.Name}![index].CheckFields({path}.At(index), faults);"));
                break;
            default:
                code.Block($"if ({member.Name} is not null)", () =>
                    code.Block($"foreach (var (name, item) in {member.Name})", () =>
                        code.Line($"item.CheckFields({path}.Key(name), faults);")));
                break;
        }
    }
}
