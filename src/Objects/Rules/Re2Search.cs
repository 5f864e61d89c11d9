using System.Text;

namespace Keelson.Objects.Rules;

/// <summary>
/// Follows all paths through a program at once, in the order of their priority (Pike's VM, as described in Russ Cox,
/// "Regular Expression Matching: the Virtual Machine Approach").
/// </summary>
internal ref struct Re2Search
{
    public const int MemoryPerStep = 6;

    private readonly Re2Step[] _program;
    private readonly string _text;

    /// <summary>For each step, one more than the last offset at which it was reached.</summary>
    private readonly Span<int> _reached;
    private readonly Span<int> _stack;

    /// <summary>Pairs of a step and the offset at which its match began.</summary>
    private Span<int> _current;
    private Span<int> _next;
    private int _nextLength;
    private long _steps;

    public Re2Search(Re2Step[] program, string text, Span<int> memory)
    {
        int length = program.Length;
        _program = program;
        _text = text;
        _reached = memory[..length];
        _stack = memory.Slice(length, length);
        _current = memory.Slice(2 * length, 2 * length);
        _next = memory.Slice(4 * length, 2 * length);
        _reached.Clear();
    }

    public Range? Run(int start, bool takesAny, ref long steps)
    {
        bool isAnchored = _program[0] is { Kind: Re2StepKind.Assert, First: (int)Re2Anchor.TextStart };
        Range? found = null;
        for (int offset = start; _steps <= steps;)
        {
            if (found is null)
            {
                Follow(0, offset, offset);
            }

            int width = 0;
            int character = -1;
            if (offset < _text.Length)
            {
                Rune.DecodeFromUtf16(_text.AsSpan(offset), out Rune rune, out width);
                character = rune.Value;
            }

            found = Advance(character, offset, width) ?? found;
            offset += width;
            if (width == 0 || (found is not null && takesAny)
                || (_nextLength == 0 && (isAnchored || found is not null)))
            {
                break;
            }
        }

        steps -= _steps;
        return found;
    }

    private static bool IsWord(char character) => char.IsAsciiLetterOrDigit(character) || character == '_';

    private Range? Advance(int character, int offset, int width)
    {
        Span<int> threads = _next;
        int length = _nextLength;
        _next = _current;
        _current = threads;
        _nextLength = 0;
        for (int index = 0; index < length; index += 2)
        {
            int step = threads[index];
            if (_program[step].Set is not { } set)
            {
                // Threads of lower priority end here; those of higher priority may still find a longer match.
                return threads[index + 1]..offset;
            }

            if (character >= 0 && set.Contains(character))
            {
                Follow(step + 1, threads[index + 1], offset + width);
            }
        }

        return null;
    }

    /// <summary>Takes all steps that need no character.</summary>
    private void Follow(int step, int start, int offset)
    {
        int waiting = 0;
        _stack[waiting++] = step;
        while (waiting > 0)
        {
            step = _stack[--waiting];
            while (step >= 0 && _reached[step] != offset + 1)
            {
                _reached[step] = offset + 1;
                _steps++;
                Re2Step here = _program[step];
                switch (here.Kind)
                {
                    case Re2StepKind.Split:
                        _stack[waiting++] = here.Second;
                        step = here.First;
                        break;
                    case Re2StepKind.Jump:
                        step = here.First;
                        break;
                    case Re2StepKind.Assert:
                        step = IsAt((Re2Anchor)here.First, offset) ? step + 1 : -1;
                        break;
                    default:
                        _next[_nextLength++] = step;
                        _next[_nextLength++] = start;
                        step = -1;
                        break;
                }
            }
        }
    }

    private readonly bool IsAt(Re2Anchor anchor, int offset)
    {
        bool isFirst = offset == 0;
        bool isLast = offset == _text.Length;
        return anchor switch
        {
            Re2Anchor.TextStart => isFirst,
            Re2Anchor.TextEnd => isLast,
            Re2Anchor.LineStart => isFirst || _text[offset - 1] == '\n',
            Re2Anchor.LineEnd => isLast || _text[offset] == '\n',
            _ => ((!isFirst && IsWord(_text[offset - 1])) != (!isLast && IsWord(_text[offset])))
                == (anchor == Re2Anchor.WordBoundary),
        };
    }
}
