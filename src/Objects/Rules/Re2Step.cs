namespace Keelson.Objects.Rules;

internal enum Re2StepKind
{
    Character,
    Split,
    Jump,
    Assert,
    Match,
}

/// <summary>An instruction for <see cref="Re2Search"/>.</summary>
/// <param name="First">The preferred next step, or the <see cref="Re2Anchor"/> to assert.</param>
/// <param name="Second">The other next step of a split.</param>
/// <param name="Set">The characters to take.</param>
internal readonly record struct Re2Step(Re2StepKind Kind, int First = 0, int Second = 0, Re2Set? Set = null)
{
    public static Re2Step[] Compile(Re2Node root)
    {
        var program = new List<Re2Step>((int)root.Size + 1);
        Add(root, program);
        program.Add(new Re2Step(Re2StepKind.Match));
        return [.. program];
    }

    private static void Add(Re2Node node, List<Re2Step> program)
    {
        switch (node)
        {
            case Re2Node.Character character:
                program.Add(new Re2Step(Re2StepKind.Character, Set: character.Set));
                break;
            case Re2Node.Assertion assertion:
                program.Add(new Re2Step(Re2StepKind.Assert, (int)assertion.Anchor));
                break;
            case Re2Node.Sequence sequence:
                sequence.Parts.ForEach(part => Add(part, program));
                break;
            case Re2Node.Alternation choice:
                AddAlternation(choice, program);
                break;
            case Re2Node.Repetition repetition:
                AddRepetition(repetition, program);
                break;
        }
    }

    private static void AddAlternation(Re2Node.Alternation choice, List<Re2Step> program)
    {
        int end = program.Count + (int)choice.Size;
        foreach (Re2Node part in choice.Parts.SkipLast(1))
        {
            program.Add(Split(program.Count + 1, program.Count + 2 + (int)part.Size, isGreedy: true));
            Add(part, program);
            program.Add(new Re2Step(Re2StepKind.Jump, end));
        }

        Add(choice.Parts[^1], program);
    }

    private static void AddRepetition(Re2Node.Repetition repetition, List<Re2Step> program)
    {
        int end = program.Count + (int)repetition.Size;
        int last = 0;
        for (int index = 0; index < repetition.Copies; index++)
        {
            if (index >= repetition.Min)
            {
                program.Add(Split(program.Count + 1, end, repetition.IsGreedy));
            }

            last = program.Count;
            Add(repetition.Body, program);
        }

        if (repetition.Max is null)
        {
            program.Add(Split(last, end, repetition.IsGreedy));
        }
    }

    private static Re2Step Split(int more, int exit, bool isGreedy) =>
        isGreedy ? new(Re2StepKind.Split, more, exit) : new(Re2StepKind.Split, exit, more);
}
